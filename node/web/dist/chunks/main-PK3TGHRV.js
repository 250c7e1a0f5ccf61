import"./chunk-EDSO6CUV.js";
