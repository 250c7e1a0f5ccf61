import"./chunk-CVGOAYF4.js";
