import"./chunk-OIPIJQXC.js";
