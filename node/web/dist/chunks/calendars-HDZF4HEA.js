import{b as r,c as m}from"./chunk-IVQ5IQI2.js";import"./chunk-6WI244RX.js";import"./chunk-PMGR4MW6.js";export{r as Calendars,m as closedWords};
