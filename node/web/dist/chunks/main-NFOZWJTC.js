import"./chunk-IJB4K3DH.js";
