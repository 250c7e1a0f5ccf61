import"./chunk-OTK5XDYZ.js";
