import{b as r,c as m}from"./chunk-AVTHRCZN.js";import"./chunk-ORGDOE5I.js";import"./chunk-PSDYJ6DB.js";export{r as Calendars,m as closedWords};
