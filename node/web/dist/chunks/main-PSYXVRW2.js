import"./chunk-7ZS5MDRL.js";
