import"./chunk-ZSYK7Y4F.js";
