import{b as r,c as m}from"./chunk-RQQHBTK4.js";import"./chunk-ONCKYUET.js";import"./chunk-NFUQBC5B.js";export{r as Calendars,m as closedWords};
