import"./chunk-VXECGE4H.js";
