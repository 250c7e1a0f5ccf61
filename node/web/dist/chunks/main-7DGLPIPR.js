import"./chunk-QFOMGNGL.js";
