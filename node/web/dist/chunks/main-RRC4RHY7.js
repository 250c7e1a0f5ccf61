import"./chunk-VVUXM4AF.js";
