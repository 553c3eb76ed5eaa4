import { testGoldenCases } from './test-cases.js';

testGoldenCases(3);
