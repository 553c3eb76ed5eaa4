import { testGoldenCases } from './test-cases.ts';

testGoldenCases(4);
