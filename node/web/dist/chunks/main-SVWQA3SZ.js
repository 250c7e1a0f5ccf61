import"./chunk-BVBO3SNP.js";
