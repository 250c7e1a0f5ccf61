import"./chunk-P5RZ75TT.js";
