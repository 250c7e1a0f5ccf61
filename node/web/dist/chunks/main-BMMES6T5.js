import"./chunk-USAU7NEN.js";
