import"./chunk-ZSC3YYJK.js";
