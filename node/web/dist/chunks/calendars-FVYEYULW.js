import{b as r,c as m}from"./chunk-YCTXGBTS.js";import"./chunk-SPTBVZLD.js";import"./chunk-USAU7NEN.js";export{r as Calendars,m as closedWords};
