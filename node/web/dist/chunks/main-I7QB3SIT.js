import"./chunk-MV2RHGJB.js";
