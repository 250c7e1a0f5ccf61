import"./chunk-FDP4WJMX.js";
