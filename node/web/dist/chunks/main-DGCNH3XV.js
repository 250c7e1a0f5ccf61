import"./chunk-M4XXTFEK.js";
