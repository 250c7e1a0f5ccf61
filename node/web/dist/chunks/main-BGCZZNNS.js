import"./chunk-5IVZYVKA.js";
