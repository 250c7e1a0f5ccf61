import"./chunk-HUVV3AOH.js";
