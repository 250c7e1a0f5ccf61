import"./chunk-F6VXSKIC.js";
