import"./chunk-TTI37GPK.js";
