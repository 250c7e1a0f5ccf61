import"./chunk-4NHERD6F.js";
