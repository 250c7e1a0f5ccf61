import"./chunk-3B5V2775.js";
