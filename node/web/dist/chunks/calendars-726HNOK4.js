import{b as r,c as m}from"./chunk-H4PKMZHI.js";import"./chunk-SGNKBU5H.js";import"./chunk-ZERG5XHF.js";export{r as Calendars,m as closedWords};
