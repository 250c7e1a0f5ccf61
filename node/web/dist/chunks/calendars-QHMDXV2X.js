import{b as r,c as m}from"./chunk-RKKYYV73.js";import"./chunk-DYZS7UK3.js";import"./chunk-ZINURWX7.js";import"./chunk-ZSC3YYJK.js";export{r as Calendars,m as closedWords};
