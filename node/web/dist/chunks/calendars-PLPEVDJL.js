import{b as r,c as m}from"./chunk-TGU5ZY2P.js";import"./chunk-523JUMSR.js";import"./chunk-FDP4WJMX.js";export{r as Calendars,m as closedWords};
