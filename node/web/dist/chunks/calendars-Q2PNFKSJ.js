import{b as r,c as m}from"./chunk-BSLIKP2Z.js";import"./chunk-FQ7HGMTN.js";import"./chunk-IJB4K3DH.js";export{r as Calendars,m as closedWords};
