import"./chunk-DQBB65MI.js";
