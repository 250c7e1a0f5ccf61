import{b as r,c as m}from"./chunk-CJ54Q6XN.js";import"./chunk-GK4FBPY3.js";import"./chunk-KYHDVCUQ.js";export{r as Calendars,m as closedWords};
