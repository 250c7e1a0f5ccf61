import"./chunk-MARRB5DK.js";
