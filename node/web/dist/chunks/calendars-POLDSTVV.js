import{b as r,c as m}from"./chunk-RCYFN6LC.js";import"./chunk-GGZMSND4.js";import"./chunk-UERE5PAB.js";export{r as Calendars,m as closedWords};
